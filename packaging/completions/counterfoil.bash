# Generates the completions on first use, so that they match the installed binary.
eval "$(counterfoil completions bash)"
