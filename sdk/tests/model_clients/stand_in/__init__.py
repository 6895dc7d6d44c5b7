"""A stand-in for the providers. It is a script and not a model, and no hosted service is called.

It speaks the Messages, Responses, chat completions and Gemini APIs, and refuses malformed conversations as they do.
It is stricter in one respect: every signature that it has issued must come back.
"""
