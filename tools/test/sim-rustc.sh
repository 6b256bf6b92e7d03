#!/bin/sh
# A RUSTC_WRAPPER that leaves test programs unoptimised. Their time is spent in the libraries, and cargo has no setting for one target.
case " $* " in
*" --test "*) exec "$@" -C opt-level=0 ;;
*) exec "$@" ;;
esac
