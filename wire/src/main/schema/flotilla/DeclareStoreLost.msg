# Has a broker accept an object store that has none of the cluster's objects, so that uploads go on. Needs ALTER on the cluster.
api 32143 DeclareStoreLost versions 0 flexible 0+ forCommands
request
  validateOnly       bool          # only look
response
  errorCode          int16
  errorMessage       string? = null
  wasEmpty           bool          # this broker found none of the cluster's objects
