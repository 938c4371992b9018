namespace Raft.Host.Audit;

/// <summary>Whether and where the node records requests.</summary>
/// <param name="Folder">The folder of the files.</param>
/// <param name="Reads">Whether served reads are recorded too.</param>
/// <param name="MaxFileBytes">A file has at most this size. Then a new one begins.</param>
/// <param name="MaxFiles">The most files, the one that is written among them.</param>
internal sealed record AuditSettings(string Folder, bool Reads, long MaxFileBytes, int MaxFiles);
