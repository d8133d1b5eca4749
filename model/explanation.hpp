// Released path of a header that has moved.
#pragma once

#include "model/records/explanation.hpp"
