namespace Raft.Actors.Machines;

/// <summary>How the work on a history reaches its files.</summary>
/// <param name="Open">Opens a backup or a log file by its name.</param>
/// <param name="Scratch">A folder for rows that do not fit into memory, or null to keep all in memory.</param>
/// <param name="Begin">Is told that a long step begins, and about how many bytes it reads or writes.</param>
internal sealed record HistoryFiles(Func<string, Stream> Open, string? Scratch, Action<string, long> Begin);
