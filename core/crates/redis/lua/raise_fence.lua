-- Only raises the caller's fence, which the prelude has done.

return 1
