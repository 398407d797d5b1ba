/** The differential test's steps on topics, records, settings, security and the cluster. */
package io.flotilla.itests.differential.steps;
