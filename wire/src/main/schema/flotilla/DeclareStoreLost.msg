# Has the metadata leader claim an object store that is not the cluster's, so that uploads go on. Needs ALTER on the cluster.
api 32143 DeclareStoreLost versions 0 flexible 0+ forCommands
request
  validateOnly       bool          # only look, which any broker does
response
  errorCode          int16
  errorMessage       string? = null
  wasEmpty           bool          # this broker found a store that is not the cluster's
