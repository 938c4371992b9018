namespace Raft.Actors.Driver;

/// <summary>Where a node's journal lies. The default is for other plug-ins, of which nothing is known.</summary>
/// <param name="Inside">Its file and table, if it has always been in the data folder; or null.</param>
/// <param name="Consent">
/// For a journal outside: what an operator has to do before the node may give up entries that all voters lack.
/// </param>
/// <param name="OutdateCopies">Makes the node refuse its other copies from the next write on; or null.</param>
internal readonly record struct JournalPlace(
    string? Inside = null, string? Consent = null, Action? OutdateCopies = null);
