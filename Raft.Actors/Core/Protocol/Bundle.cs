namespace Raft.Actors.Protocol;

/// <summary>Messages of several groups that one host sends to another together.</summary>
/// <param name="Items">The messages, in the order in which they were sent.</param>
internal sealed record Bundle(IReadOnlyList<BundleItem> Items);

/// <summary>
/// A message in a bundle. A request or a peer's message goes to the receiving host's node of the group, and an answer
/// comes from the sending host's node.
/// </summary>
/// <param name="Group">The group.</param>
/// <param name="Caller">
/// The path of the actor that sent a request, or that gets an answer; empty between two nodes. It has no address if the
/// actor is on the host at that end.
/// </param>
/// <param name="Manifest">The type of the message.</param>
/// <param name="Message">Its bytes. They have no tag, because that of the bundle covers them.</param>
internal sealed record BundleItem(string Group, string Caller, string Manifest, ReadOnlyMemory<byte> Message);
