-- Gives a map that has lost changes a new generation, and returns that.

--#include map/begin.lua
return meta and generation or 0
