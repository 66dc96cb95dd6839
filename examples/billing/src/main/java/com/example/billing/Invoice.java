package com.example.billing;

import java.time.Instant;

/** The state of a worker that issues the invoice for one renewal. */
record Invoice(String customer, Instant periodStart, long cents) {}
