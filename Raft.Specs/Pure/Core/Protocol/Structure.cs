using System.Collections;
using System.Globalization;
using System.Reflection;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Protocol;

/// <summary>
/// A value with all its parts as text. Two values have the same text only if all parts are equal. The equality of
/// records cannot show this, because it compares lists and bytes by reference.
/// </summary>
internal static class Structure
{
    /// <summary>
    /// Optional parts that are newer than the first version of the format. The text leaves them out if they are absent,
    /// so the text of older values does not change.
    /// </summary>
    public static readonly IReadOnlyList<string> Later =
    [
        nameof(NodeStatus.AnnouncedCommit), nameof(ClientCall.TraceParent), nameof(EntriesAppended.AfterTerm),
        nameof(ClientCall.DeadlineMs),
        nameof(ClientCall.WantsRelay), nameof(LedgerSnapshot.TakenMs), nameof(LedgerSnapshot.IsSuspect),
        nameof(ReplayDigest.Shapes), nameof(ReplayDifference.Finding),
        nameof(HighWaterMark.Digest), nameof(HashReport.ReplayGeneration), nameof(HashReport.HashKind),
        nameof(LedgerSnapshot.ImageNumber), nameof(LedgerSnapshot.PreviousImage),
        nameof(LedgerSnapshot.PreviousPosition), nameof(EntriesAppended.Committed), nameof(PeerEnvelope.Epoch),
        nameof(NodeStatus.AwaitsRepair), nameof(NodeStatus.History), nameof(NodeStatus.OtherHistories),
        nameof(NodeBootstrapped.StartIndex), nameof(AppendEntries.IdleClockMs), nameof(AppendEntries.IsCutOff),
        nameof(ClientRead.MinIndex), nameof(NodeStatus.StateBytes), nameof(NodeStatus.MaxStateBytes),
        nameof(ChangeMembership.ExpectedConfigurationIndex), nameof(ChangeMembership.ChangedNode),
        nameof(ClusterConfiguration.Demoted), nameof(AppendEntries.PauseMs),
        nameof(AppendEntries.LeaseMs), nameof(RequestVote.IsOrdered), nameof(RequestVote.AsksLogEnd),
        nameof(VoteReply.LogEndIndex), nameof(VoteReply.LogEndTerm), nameof(ChangeMembership.ExpectedConfiguration),
        nameof(PeerEnvelope.LibraryLevel), nameof(PeerEnvelope.UtcMs),
        nameof(PeerEnvelope.Level), nameof(ClientCall.Version), nameof(ClientReturn.ReadsBatches),
        nameof(LedgerSnapshot.ChangesSince), nameof(ClientCall.FrameBytes), nameof(SnapshotHeader.LastChange),
        nameof(AppendEntries.Hashes), nameof(NodeStatus.Divergence), nameof(StateHash.State),
        nameof(VoteReply.LacksState), nameof(LedgerSnapshot.Lost), nameof(HighWaterMark.DivergedAt),
        nameof(HighWaterMark.IsCopy), nameof(LedgerSnapshot.IsFromLeader), nameof(PeerEnvelope.Shards),
        nameof(NodeStatus.AreMembersCommitted), nameof(ClientCall.ShardNumber), nameof(ClientCall.Rights),
        nameof(NodeStatus.Blockers), nameof(NodeBootstrapped.FirstPosition), nameof(ClusterConfiguration.Base),
        nameof(ClusterConfiguration.AwaitedVoters), nameof(PositionBase.Jump), nameof(VoteReply.Objects),
        nameof(VoteReply.LostIndex), nameof(VoteReply.LostTerm),
        nameof(ClusterConfiguration.IsOnHold),
        nameof(NodeStatus.Veto), nameof(NodeStatus.Commands), nameof(NodeStatus.CommandMicroseconds),
        nameof(NodeStatus.Symptoms), nameof(NodeStatus.ListedAddress), nameof(NodeStatus.Founding),
        nameof(NodeStatus.Backups), nameof(NodeStatus.Referral), nameof(NodeBootstrapped.IsPlaced),
        nameof(ShardsCounted.HasExisted), nameof(HighWaterMark.JournalInside), nameof(HighWaterMark.LastMembers),
        nameof(ShardsCounted.KeyMarks),
    ];

    /// <summary>The newer parts of a type.</summary>
    public static IEnumerable<string> LaterPartsOf(Type type) =>
        PropertiesOf(type).Select(p => p.Name).Intersect(Later);

    public static string Of(object? value) => value switch
    {
        null => "null",
        string text => $"\"{text}\"",
        NodeId node => node.ToString(),
        ReadOnlyMemory<byte> bytes => "0x" + Convert.ToHexString(bytes.Span),
        IEnumerable items => "[" + string.Join(", ", items.Cast<object>().Select(Of)) + "]",
        IFormattable plain => plain.ToString(null, CultureInfo.InvariantCulture),
        bool flag => flag ? "true" : "false",
        _ => value.GetType().Name + " { " + string.Join(", ", Parts(value)) + " }",
    };

    private static IEnumerable<PropertyInfo> PropertiesOf(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
            .Where(property => property.PropertyType != typeof(FailureDetails))     // only some answers carry it
            .Where(property => property.GetMethod!.IsPublic || Later.Contains(property.Name));

    private static IEnumerable<string> Parts(object value) =>
        from property in PropertiesOf(value.GetType())
        where property.GetIndexParameters().Length == 0
        orderby property.MetadataToken
        let part = property.GetValue(value)
        where !Later.Contains(property.Name)
            || (part is not (null or 0L or 0 or false or Blockers.None or PositionBase(0, 0) { Jump: 0 }
                    or IReadOnlyList<Symptom> { Count: 0 })
                || (part is not null && Nullable.GetUnderlyingType(property.PropertyType) is not null))
        select $"{property.Name} = {Of(part)}";
}
