namespace Raft.Actors.Protocol.Serialization;

/// <summary>The formats of the messages with which an operator founds groups.</summary>
internal static class FoundingCodec
{
    /// <summary>The field of a node's status that has its <see cref="FoundingFacts"/>.</summary>
    public const int StatusField = 44;

    public static IEnumerable<Format> Formats =>
    [
        Format.Message<AllowFounding>("FA", (to, allow) => to.Number(1, allow.Disk), ReadAllow),
        Format.Message<ListData>("FL", (_, _) => { }, _ => ListData.Instance),
        Format.Message<HostData>("FD", Write, ReadData),
    ];

    public static void WriteFacts(WireWriter to, FoundingFacts? facts)
    {
        if (facts is null)
            return;
        var start = to.Open(StatusField);
        to.Number(1, (int)facts.Stage);
        to.Number(2, facts.Disk);
        to.Text(3, facts.ClusterId);
        to.Number(4, facts.CouldFoundAgain ? 1 : 0);
        to.Close(start);
    }

    public static FoundingFacts ReadFacts(WireReader from)
    {
        var facts = new FoundingFacts(FoundingStage.HasHistory, 0, "", false);
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: facts = facts with { Stage = (FoundingStage)from.SmallNumber() }; break;
                case 2: facts = facts with { Disk = from.Number() }; break;
                case 3: facts = facts with { ClusterId = from.Text() }; break;
                case 4: facts = facts with { CouldFoundAgain = from.Flag() }; break;
                default: from.Skip(); break;
            }
        }

        return Enum.IsDefined(facts.Stage)
            ? facts
            : throw new WireException($"this version does not know the founding stage {facts.Stage}");
    }

    private static AllowFounding ReadAllow(WireReader from)
    {
        var disk = 0L;
        while (from.Next())
        {
            if (from.Field == 1)
                disk = from.Number();
            else
                from.Skip();
        }

        return new AllowFounding(disk);
    }

    private static void Write(WireWriter to, HostData data)
    {
        foreach (var folder in data.Folders)
            to.Text(1, folder);
        foreach (var group in data.Groups)
            to.Text(2, group);
    }

    private static HostData ReadData(WireReader from)
    {
        List<string> folders = [], groups = [];
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: folders.Add(from.Text()); break;
                case 2: groups.Add(from.Text()); break;
                default: from.Skip(); break;
            }
        }

        return new HostData(folders, groups);
    }
}
