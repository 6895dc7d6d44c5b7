/** Simulates the parts of GitHub's REST API that a pull request review needs. */
@NullMarked
package io.signalbox.sandbox.github;

import org.jspecify.annotations.NullMarked;
