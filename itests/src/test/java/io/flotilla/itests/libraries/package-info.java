/** The third-party libraries that Flotilla ships: their licence notices, and the classes that they need. */
package io.flotilla.itests.libraries;
