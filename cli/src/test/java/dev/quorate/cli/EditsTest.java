package dev.quorate.cli;

import dev.quorate.core.mistakes.EditsContractTest;

class EditsTest extends EditsContractTest {}
