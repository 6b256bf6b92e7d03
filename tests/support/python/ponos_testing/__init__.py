"""What the Python tests share. It needs only the standard library."""
