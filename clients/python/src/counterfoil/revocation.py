"""Reads the certificate revocation lists (CRLs) in a CA file, by the same rules as the nodes.

A list's signature and expiry are not checked: it comes from the file that also specifies whom to trust, and it can only remove
trust. OpenSSL's own check is unsuitable, because it refuses every node once a list expires, or if one of the CAs has no list.
"""

from __future__ import annotations

import base64
import re
from typing import NamedTuple

_LIST = re.compile(rb"-----BEGIN X509 CRL-----([A-Za-z0-9+/=\s]*)-----END X509 CRL-----")
# The DER tags.
_INTEGER, _SEQUENCE = 0x02, 0x30
# In the first byte of a length, this bit means that the other bits count the bytes of the length.
_LONG_LENGTH = 0x80
# The OID 2.5.29.29, which marks an entry for a certificate of another issuer.
_CERTIFICATE_ISSUER = bytes([85, 29, 29])


class CertificateId(NamedTuple):
    """The encoded issuer and serial number, which identify a certificate in a revocation list."""

    issuer: bytes
    serial: bytes


class _Element(NamedTuple):
    tag: int
    content: bytes


def _elements(der: bytes) -> list[_Element]:
    """Splits consecutive DER elements."""
    elements, offset = [], 0
    while offset < len(der):
        tag, length = der[offset : offset + 2]
        offset += 2
        if length & _LONG_LENGTH:
            start, offset = offset, offset + length - _LONG_LENGTH
            length = int.from_bytes(der[start:offset], "big")
        if offset + length > len(der):
            raise ValueError("a DER element is truncated")
        elements.append(_Element(tag, der[offset : offset + length]))
        offset += length
    return elements


def _contents(der: bytes, tag: int) -> list[bytes]:
    """Returns the contents of the elements that have `tag`."""
    return [element.content for element in _elements(der) if element.tag == tag]


def _signed_fields(der: bytes) -> bytes:
    """Returns the fields of a certificate or a list. In both, the second sequence is the issuer (RFC 5280, 4.1 and 5.1)."""
    (whole,) = _contents(der, _SEQUENCE)
    signed, *_ = _contents(whole, _SEQUENCE)
    return signed


def certificate_id(der: bytes) -> CertificateId:
    """Returns a certificate's id. Raises `ValueError` if the certificate is malformed."""
    fields = _signed_fields(der)
    _, issuer, *_ = _contents(fields, _SEQUENCE)
    (serial,) = _contents(fields, _INTEGER)
    return CertificateId(issuer, serial)


def _listed(der: bytes) -> list[CertificateId]:
    _, issuer, *entries = _contents(_signed_fields(der), _SEQUENCE)
    ids = []
    for entry in _elements(b"".join(entries)):
        (serial,) = _contents(entry.content, _INTEGER)
        for extension in _elements(b"".join(_contents(entry.content, _SEQUENCE))):
            oid, *_ = _elements(extension.content)
            if oid.content == _CERTIFICATE_ISSUER:
                raise ValueError("the list is indirect")
        ids.append(CertificateId(issuer, serial))
    return ids


def revoked_certificates(path: object, pem: bytes) -> frozenset[CertificateId]:
    """Returns the certificates that are revoked by `pem`, the content of the CA file at `path`."""
    lists = _LIST.findall(pem)
    message = f"failed to read {path}: a certificate revocation list is malformed, or is an indirect list"
    if len(lists) != pem.count(b"BEGIN X509 CRL"):
        raise ValueError(message)
    try:
        return frozenset(listed for text in lists for listed in _listed(base64.b64decode(text)))
    except ValueError as error:
        raise ValueError(message) from error
