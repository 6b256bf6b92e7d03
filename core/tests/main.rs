//! Integration tests of the core. They are one program, so that the code they share is compiled and linked once.

mod advance;
mod decoders;
mod engine;
mod formats;
mod leaks;
mod map;
mod pool;
mod ring;
mod soon;
mod spans;
mod stream;
mod topology;
