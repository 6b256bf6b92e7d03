"""What the Python tests share. It needs only the standard library, of Python 3.10 or later."""
