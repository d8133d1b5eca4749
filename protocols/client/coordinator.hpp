#pragma once

#include "protocols/coordinator/coordinator.hpp"
