// The assembler takes the templates as they are, as sim/scenario/builtin_data.cpp has it do with
// scenarios.
#include "sim/app/commands/init.hpp"

#define REJOIN_TEMPLATE(name, path) \
  ".asciz \"" name                  \
  "\"\n"                            \
  ".incbin \"" path                 \
  "\"\n"                            \
  ".byte 0\n"

asm(".pushsection .rodata\n"
    ".global rejoin_templates\n"
    "rejoin_templates:\n"
#include <init_files.inc>
    ".global rejoin_templates_end\n"
    "rejoin_templates_end:\n"
    ".byte 0\n"
    ".popsection\n");
extern "C" const char rejoin_templates[];
extern "C" const char rejoin_templates_end[];

namespace rejoin::app {

std::string_view template_data() {
  return {rejoin_templates, rejoin_templates_end};
}

}  // namespace rejoin::app
