#!/usr/bin/env bash
# The part of serve_v2_certificate.sh that has to wait.
exec bash "$(dirname "$0")/serve_v2_certificate.sh" Patience
