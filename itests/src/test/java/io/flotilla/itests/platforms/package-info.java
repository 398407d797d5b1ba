/** Brokers on emulated Windows and Arm. */
package io.flotilla.itests.platforms;
