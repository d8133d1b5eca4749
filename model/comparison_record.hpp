// Released path of a header that has moved.
#pragma once

#include "model/records/comparison_record.hpp"
