using System.ComponentModel;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>The name of <see cref="TypedReadAnswer{TAnswer}"/> in the first version.</summary>
/// <typeparam name="TAnswer">The type of the state machine's answers.</typeparam>
/// <param name="Outcome">The outcome of the read.</param>
/// <param name="Value">The state machine's answer, if there is one.</param>
[Obsolete("Use TypedReadAnswer.")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TypedReading<TAnswer>(ReadAnswer Outcome, TAnswer? Value)
{
    /// <summary>Whether there is a value.</summary>
    public bool IsAnswered => Outcome is ReadAnswer.Value;

    /// <summary>Converts an answer, so that older programs compile.</summary>
    public static implicit operator TypedReading<TAnswer>(TypedReadAnswer<TAnswer> answer) =>
        new(answer.Outcome, answer.Value);
}

/// <summary>Members of the first version under their old names.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class OldNames
{
    /// <summary>The backup as bytes. <see cref="Backup.WriteTo"/> needs less memory.</summary>
    [Obsolete("Use WriteTo.")]
    public static byte[] ToBytes(this Backup backup)
    {
        using var bytes = new MemoryStream();
        backup.WriteTo(bytes).GetAwaiter().GetResult();
        return bytes.ToArray();
    }

    extension(Backup)
    {
        /// <summary>Opens a backup in memory.</summary>
        /// <exception cref="InvalidDataException">The bytes are not a backup, or they are damaged.</exception>
        [Obsolete("Use Open.")]
        public static Backup FromBytes(byte[] bytes) => Backup.Open(new MemoryStream(bytes, writable: false));
    }
}
