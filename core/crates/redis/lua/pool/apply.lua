-- Applies commands to a pool, outside of a step.

--#include pool/forms/script.lua
