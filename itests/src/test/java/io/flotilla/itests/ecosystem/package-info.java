/** Clients in other languages and versions, and frameworks on top of them. */
package io.flotilla.itests.ecosystem;
