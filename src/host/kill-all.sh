#!/bin/sh
# Kills every process of the calling user.
kill -KILL -1
