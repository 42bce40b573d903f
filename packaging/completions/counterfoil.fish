# Generates the completions on first use, so that they match the installed binary.
counterfoil completions fish | source
