//! Tests with real programs.

mod real;
