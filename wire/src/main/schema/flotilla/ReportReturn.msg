# What `mirror return` tells the cluster about the way back to Kafka. Answered by the metadata leader.
# Needs DESCRIBE on the cluster and READ on one of the link's promoted topics, as the command does.
api 32220 ReportReturn versions 0 flexible 0+ forCommands onController
request
  link            string
  event           int8             # 0 only ownTopics, 1 --follow has started, 2 it still runs, 3 the return has finished
  ownTopics       []string         # topics that the command writes to the source, so the link must never copy them. Each needs READ
  behindMs        int64            # 1, 2: how long ago the source was last up to date
  blocked         string? = null   # 1, 2: what the command cannot copy, and why
  failure         string? = null   # 1, 2: why its last attempt failed
response
  errorCode       int16
  errorMessage    string? = null
  followed        bool             # false once the trial has ended; only event 1 starts another
