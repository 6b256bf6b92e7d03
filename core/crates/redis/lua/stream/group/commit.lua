-- Changes parts of a group.

--#include stream/group/update.lua
commit()
return { 1 }
