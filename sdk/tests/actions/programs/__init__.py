"""The agents of the kill matrix."""
