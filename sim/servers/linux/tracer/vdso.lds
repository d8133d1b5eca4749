/* One page of code, and behind it the page that the program shares with its supervisor. */
ENTRY(enter_shortcut)
SECTIONS
{
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :text
  .gnu.hash : { *(.gnu.hash) }
  .dynsym : { *(.dynsym) }
  .dynstr : { *(.dynstr) }
  .gnu.version : { *(.gnu.version) }
  .gnu.version_d : { *(.gnu.version_d) }
  .dynamic : { *(.dynamic) } :text :dynamic
  .rodata : { *(.rodata*) } :text
  .text : { *(.text*) . = ALIGN(4096); clock_page = .; shortcut_page = . + 64; } :text
  /DISCARD/ : { *(.note*) *(.comment) *(.data*) *(.bss*) *(.got*) *(.plt*) *(.eh_frame*) }
}
ASSERT(clock_page == 4096, "the code must fit into one page")
PHDRS
{
  text PT_LOAD FLAGS(5) FILEHDR PHDRS;
  dynamic PT_DYNAMIC FLAGS(4);
}
VERSION
{
  LINUX_2.6
  {
    global: __vdso_clock_gettime; __vdso_clock_getres; __vdso_gettimeofday; __vdso_time; __vdso_getcpu;
    local: *;
  };
}
