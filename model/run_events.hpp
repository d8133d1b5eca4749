// Released path of a header that has moved.
#pragma once

#include "model/records/run_events.hpp"
