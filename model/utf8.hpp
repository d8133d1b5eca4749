// Released path of a header that has moved.
#pragma once

#include "model/text/utf8.hpp"
