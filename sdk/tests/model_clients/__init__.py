"""Long tests of the model endpoints with real clients and a real model, in a network that has only loopback."""
