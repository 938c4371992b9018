namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>A procedure of the manual, as steps that a <see cref="Slip"/> can change.</summary>
/// <param name="Steps">The steps in order. After any slip, following all of them again puts the cluster right.</param>
/// <param name="Kept">The writes that a restore or a recovery promises; null if none may be lost.</param>
internal sealed record Runbook(IReadOnlyList<RunbookStep> Steps, Dictionary<string, string>? Kept = null);

/// <summary>One step of a runbook.</summary>
/// <param name="Name">The name by which a slip selects it; empty for a step of the test.</param>
/// <param name="Machines">The machines on which the operator does it. They can work at the same time.</param>
/// <param name="Run">Does it on one machine.</param>
internal sealed record RunbookStep(string Name, IReadOnlyList<int> Machines, Func<StepInput, Task> Run);

/// <summary>What an operator can get wrong in a step.</summary>
/// <param name="Node">The settings, with the machine, the names and the folder.</param>
internal sealed record StepInput(NodeSettings Node)
{
    /// <summary>Returns a file to use in place of the backup, or is null.</summary>
    public Func<string, string>? OtherFile { get; init; }

    /// <summary>The machine's date if its clock is wrong, or null.</summary>
    public string? Date { get; init; }

    /// <summary>Whether the command is killed when it has begun to write.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>The pattern of an error that ends the step. After other errors, a request is repeated.</summary>
    public string? Refusal { get; init; }

    /// <summary>Gets what a successful command has printed.</summary>
    public Action<string>? Read { get; init; }
}

/// <summary>A command or a start has failed, so the operator does not go on.</summary>
internal sealed class StepFailedException(string message) : InvalidOperationException(message);
