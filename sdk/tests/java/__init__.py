"""The Java examples and generated Java clients, which belong to the long tier."""
