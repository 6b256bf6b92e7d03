"""`python -m ponos` is the command `ponos`."""

from .cli import main

if __name__ == "__main__":
    main()
