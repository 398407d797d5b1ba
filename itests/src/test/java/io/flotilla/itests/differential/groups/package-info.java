/** The differential test's steps on groups of every type and on transactions. */
package io.flotilla.itests.differential.groups;
