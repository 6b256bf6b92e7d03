"""The oracle of durable functions. `test_oracle.py` describes it."""
