namespace Raft.Actors.Protocol.Serialization;

/// <summary>The format of a symptom in a node's status.</summary>
internal static class SymptomCodec
{
    public static void Write(WireWriter to, int field, Symptom symptom)
    {
        var start = to.Open(field);
        to.Text(1, symptom.Code.Name());
        if (symptom.Member is { } member)
            to.Node(2, member);
        to.Text(3, symptom.Sentence);
        to.Text(4, Writable(symptom.Detail));
        to.Text(5, symptom.Advice ?? "");
        to.Close(start);
    }

    /// <summary>Reads a symptom, and adds it to a list unless its code is of a later version.</summary>
    public static void ReadInto(List<Symptom> symptoms, WireReader from)
    {
        NodeId? member = null;
        string code = "", sentence = "";
        string? detail = null, advice = null;
        while (from.Next())
        {
            switch (from.Field)
            {
                case 1: code = from.Text(); break;
                case 2: member = from.Node(); break;
                case 3: sentence = from.Text(); break;
                case 4: detail = from.Text(); break;
                case 5: advice = from.Text(); break;
                default: from.Skip(); break;
            }
        }

        // In the format of the earlier releases, a final colon is the flag for a command.
        var isFlagged = advice is [.., ':'];
        if (ProblemCodes.Find(code) is { } known && symptoms.Count < Symptom.MaxInStatus)
            symptoms.Add(new(known, member, sentence) { Detail = detail, Advice = advice, LeadsToCommand = isFlagged });
    }

    // The message of an exception can have half of a surrogate pair.
    public static string Writable(string? text) =>
        System.Text.Encoding.UTF8.GetString(System.Text.Encoding.UTF8.GetBytes(text ?? ""));
}
