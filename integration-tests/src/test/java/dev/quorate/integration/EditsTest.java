package dev.quorate.integration;

import dev.quorate.core.mistakes.EditsContractTest;

final class EditsTest extends EditsContractTest {}
