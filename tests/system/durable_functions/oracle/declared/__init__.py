"""The oracle of declared workflows. `test_oracle_of_workflows.py` describes it."""
