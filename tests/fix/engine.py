"""QuickFIX initiator sessions, through the program in initiator.cpp."""

import re
import subprocess
import threading
import time
from pathlib import Path

from support import wait_until

DICTIONARY = Path(__file__).resolve().parents[2] / "crates/gateways/fix/counterfoil-FIX44.xml"
SOH = "\x01"
SETTINGS = f"""[DEFAULT]
ConnectionType=initiator
BeginString=FIX.4.4
TargetCompID=COUNTERFOIL
ReconnectInterval=1
SocketNodelay=Y
UseDataDictionary=Y
DataDictionary={DICTIONARY}
ValidateFieldsOutOfOrder=Y
ValidateFieldsHaveValues=Y
ValidateUserDefinedFields=Y
"""


def timestamp(seconds_from_now=0):
    return time.strftime("%Y%m%d-%H:%M:%S", time.gmtime(time.time() + seconds_from_now))


class Message(dict):
    """The values of a message, by tag."""

    def __init__(self, text):
        self.text = text
        super().__init__(self.fields())

    def fields(self):
        return [(int(tag), value) for tag, value in (field.split("=", 1) for field in self.text.split(SOH)[:-1])]

    def group(self, first_tag):
        """Returns the entries of the message's only repeating group. The last entry includes the fields after the group."""
        entries = [{}]
        for tag, value in self.fields():
            if tag == first_tag:
                entries.append({})
            entries[-1][tag] = value
        return entries[1:]


class Session:
    def __init__(self, engine, name):
        self.engine, self.name = engine, name
        self.logons, self.is_logged_on = 0, False
        # The application messages that passed QuickFIX's validation and sequence checks.
        self.received = []
        # The responses by what identifies them, and the pairs of a response and its repetition.
        self.responses, self.repeated = {}, []

    def receive(self, message):
        """Discards a known response that has PossResend, as the rules of engagement require."""
        key = message[35], message.get(17, message.get(11, message.get(117)))
        first = self.responses.setdefault(key, message)
        if first is not message and message.get(97) == "Y" and message.get(150) != "I":
            self.repeated.append((first, message))
        else:
            self.received.append(message)

    def send(self, msg_type, fields):
        """Sends fields that are separated by `|`. While the session is disconnected, QuickFIX stores them for a resend."""
        message = f"8=FIX.4.4|9=0|35={msg_type}|49={self.name}|56=COUNTERFOIL|34=0|52={timestamp()}|{fields}|10=000|\n"
        self.engine.process.stdin.write(message.replace("|", SOH))

    def having(self, tag, value):
        return [message for message in self.received if message.get(tag) == value]

    def wait_for(self, tag, value, count=1):
        """Waits for `count` messages with this field, and returns all that have it."""
        self.engine.wait_until(lambda: len(self.having(tag, value)) >= count, f"{count} messages with {tag}={value}")
        return self.having(tag, value)


class Engine:
    """`ports` lists the gateways of each session. QuickFIX tries them in turn."""

    def __init__(self, program, directory, ports, timeout=30):
        self.logs = directory / "quickfix"
        # QuickFIX resets a session at its end time, which must therefore not fall within the test.
        settings = f"{SETTINGS}FileLogPath={self.logs}\nStartTime={timestamp(-60)[-8:]}\nEndTime={timestamp(-120)[-8:]}\n"
        settings += f"HeartBtInt={timeout}\nLogonTimeout={max(timeout, 10)}\n"
        for name, choices in ports.items():
            settings += f"[SESSION]\nSenderCompID={name}\n"
            for index, port in enumerate(choices):
                settings += f"SocketConnectHost{index or ''}=127.0.0.1\nSocketConnectPort{index or ''}={port}\n"
        (directory / "quickfix.cfg").write_text(settings)
        self.sessions = {name: Session(self, name) for name in ports}
        self.rejects = []
        command = [program, directory / "quickfix.cfg"]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        for line in self.process.stdout:
            event, name, text = line.split(" ", 2)
            session, message = self.sessions[name], Message(text)
            if event in ("logon", "logout"):
                session.is_logged_on = event == "logon"
                session.logons += session.is_logged_on
            elif message[35] == "3":
                self.rejects.append(line.replace(SOH, "|"))
            elif message[35] not in ("0", "1", "2", "4", "5", "A"):
                session.receive(message)

    def wait_until(self, condition, what):
        """Waits for a condition, and fails at once if either side sends a Reject."""
        wait_until(lambda: self.rejects or self.process.poll() is not None or condition(), what)
        assert not self.rejects, self.rejects[:5]
        assert self.process.poll() is None, "QuickFIX exited"

    def wait_for_logons(self):
        self.wait_until(lambda: all(session.is_logged_on for session in self.sessions.values()), "all sessions to log on")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        assert not self.rejects, self.rejects[:5]
        # A garbled message or a repeated sequence number causes no Reject, only a log line.
        events = "".join(log.read_text() for log in self.logs.glob("*.event.current.log"))
        assert "Received logon" in events, events
        problems = re.findall(r"(?im)^.*(?:invalid|rejected|too low|could not parse).*$", events)
        assert not problems, problems[:5]
