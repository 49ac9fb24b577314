services:
  web: { environment: [PROBE_EXIT=1] }
