/** The schema registry with real clients. */
package io.flotilla.itests.schemas;
