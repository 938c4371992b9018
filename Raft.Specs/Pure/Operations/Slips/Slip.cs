namespace Raft.Specs.Pure.Operations.Slips;

/// <summary>The one thing that an operator does wrong in a step of a runbook.</summary>
internal enum Slip
{
    None,
    Skip,

    /// <summary>The step is done again: at once, or after the last step.</summary>
    Repeat,

    /// <summary>The step is killed before its end, so it prints nothing, and the operator goes on.</summary>
    Interrupt,
    OtherNode,
    OtherName,
    OtherFolder,
    OtherFile,
    OtherClock,
}

/// <summary>A step of a runbook.</summary>
/// <param name="Name">What the manual says.</param>
/// <param name="Do">Carries it out with a slip. Skipping and repeating need no code of the step.</param>
/// <param name="Slips">
/// The slips that it allows besides these two; null if it is an event and not the operator's.
/// </param>
internal sealed record RunbookStep(string Name, Action<Shell, Slip> Do, Slip[]? Slips);

/// <summary>A slip in one step of one runbook.</summary>
internal sealed record SlipCase(string Runbook, string Step, Slip Slip)
{
    public override string ToString() =>
        Slip == Slip.None ? $"{Runbook}, without a slip" : $"{Runbook}: {Step}, {Slip}";
}

/// <summary>A command has ended with an error. The operator reads it, and stops.</summary>
internal sealed class CommandRefused(string message) : Exception(message);
