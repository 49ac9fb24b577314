configs:
  content: { content: changed }
