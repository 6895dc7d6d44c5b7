/** Pseudonyms for the documents that leave the gateway, such as exported suites. */
@NullMarked
package io.signalbox.evaluation.pseudonym;

import org.jspecify.annotations.NullMarked;
