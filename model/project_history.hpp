// Released path of a header that has moved.
#pragma once

#include "model/records/project_history.hpp"
