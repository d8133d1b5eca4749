// Released path of a header that has moved.
#pragma once

#include "model/text/printable.hpp"
