using System.CommandLine;
using Raft.Actors.Client;
using Raft.Host.Migration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary>Judges whether an application's node can open a backup, as far as that shows without its code.</summary>
internal static class BackupFit
{
    /// <summary>Why the node certainly cannot open the backup, or null. It prints what it cannot know.</summary>
    /// <exception cref="InvalidDataException">
    /// The backup names another group. An application would start empty beside a misspelt group, or with another
    /// shard's keys.
    /// </exception>
    public static string? Problem(ParseResult line, StoppedNode plan, Backup backup, StepProgress progress)
    {
        if (backup.Group is { } group && group != plan.Group)
            throw new InvalidDataException($"it is a backup of the group {group}, and not of {plan.Group}");
        var (isStore, isJournal) =
            (BackupContents.OfStore(backup, progress) is not null, BackupContents.IsOfJournal(backup));
        if (backup.Group is null && plan.NameFile is not null && !isJournal)
            return $"it is a backup of {(isStore ? "a key-value store" : "a state machine")}, and the group "
                + $"{plan.Group} is a journal for persistent actors";
        if (isStore && BackupContents.HasMoreThanKeys(backup))
            return "it is a backup of the store with its users, locks or addresses, which no embedded group can read";
        if (backup.Group is null)
            Verb.WriteError(line, isStore
                ? "the backup has a key-value store. Only a KeyValueMachine can read it"
                : $"the backup does not name its group, so make sure that it is one of {plan.Group}");
        if (backup.ClusterId != plan.Raft.ClusterId)
            Verb.WriteError(line, $"the backup has the cluster id {backup.ClusterId}, and the node gets "
                + $"{plan.Raft.ClusterId}. If the application sets the id in its code, empty the folder, and repeat "
                + "this with --set");
        Verb.WriteError(
            line, "only the application can check that it can read this state: watch the node's first start");
        return null;
    }
}
