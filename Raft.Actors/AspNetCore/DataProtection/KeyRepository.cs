using System.Collections.Immutable;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>Writes keys through the log, and reads them from this process's replica, without any wait.</summary>
internal sealed class KeyRepository(HostedGroup node) : IXmlRepository
{
    private ImmutableList<string> _seen = [];

    public string Name => node.Name;

    /// <summary>This process's latest node, or null before the host has started one.</summary>
    public RaftGroup? Group => node.Group is { } first ? RaftGroups.Get(first.System).Latest(Name) : null;

    /// <summary>The longest list that the process has seen. It outlasts a node that stops or is repaired.</summary>
    public ImmutableList<string> Seen
    {
        get
        {
            if (Group?.Link.Machine is { IsCompletedSuccessfully: true, Result: KeysMachine machine })
                ImmutableInterlocked.Update(
                    ref _seen, static (seen, now) => now.Count >= seen.Count ? now : seen, machine.Elements);
            return Volatile.Read(ref _seen);
        }
    }

    /// <summary>The latest date of a revocation of all keys, or null. It also hits keys created until then.</summary>
    public DateTimeOffset? RevokedUntil => GetAllElements()
        .Where(element => element.Name == "revocation" && (string?)element.Element("key")?.Attribute("id") == "*")
        .Max(element => (DateTimeOffset?)element.Element("revocationDate"));

    public IReadOnlyCollection<XElement> GetAllElements() => [.. Seen.Select(text => XElement.Parse(text))];

    public void StoreElement(XElement element, string friendlyName)
    {
        var group = Group ?? throw new InvalidOperationException($"Start the host before you change its {Name}.");
        var command = KeysMachine.Add(element.ToString(SaveOptions.DisableFormatting));
        var answer = group.Client.Execute(command, group.Settings.AskTimeout).GetAwaiter().GetResult();
        if (answer is not CommandAnswer.Committed)
            throw new InvalidOperationException($"The group {Name} has not confirmed {friendlyName}: {answer}");
        CatchUp(group.Settings.AskTimeout);
    }

    /// <summary>Waits until the replica has all committed keys, unless the node has no leader.</summary>
    public void CatchUp(TimeSpan limit)
    {
        if (Group is { Link.Role.Now.Leader: not null } group)
            group.Client.Barrier(limit).GetAwaiter().GetResult();
    }
}
