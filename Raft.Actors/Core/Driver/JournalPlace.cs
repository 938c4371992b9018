namespace Raft.Actors.Driver;

/// <summary>Where a node's journal lies. The default is for other plug-ins, of which nothing is known.</summary>
/// <param name="Inside">Its file and table, if it has always been in the data folder; or null.</param>
/// <param name="Consent">
/// What an operator has to do before the node may give up entries that all voters lack; or null if it may.
/// </param>
/// <param name="OutdateCopies">Makes the node refuse its other copies from the next write on; or null.</param>
/// <param name="AwaitsBound">
/// Whether the node waits for a <see cref="Consensus.LostEntries.Bound"/> after a loss. Otherwise it votes by its mark
/// alone, as in 0.6.0, and so stays available while another voter is down.
/// </param>
internal readonly record struct JournalPlace(
    string? Inside = null, string? Consent = null, Action? OutdateCopies = null, bool AwaitsBound = false);
