/* For `condense` in package.sh. Rust gives each function sections of its own, whose names take more room than the code. */
SECTIONS {
    .text : { *(.text .text.*) }
    .rodata : { *(.rodata .rodata.*) }
    .gcc_except_table : { *(.gcc_except_table*) }
    .data.rel.ro : { *(.data.rel.ro*) }
    .data : { *(.data .data.*) }
    .bss : { *(.bss .bss.*) }
    /* The bitcode of the standard library is invalid once it is joined. */
    /DISCARD/ : { *(.llvmbc .llvmcmd) }
}
