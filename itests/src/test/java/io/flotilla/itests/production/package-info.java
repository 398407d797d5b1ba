/** The production guide, followed on machines that are namespaces of this one. */
package io.flotilla.itests.production;
