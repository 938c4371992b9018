using System.Text;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>The random numbers for one request. The same seed and number give the same request.</summary>
internal sealed class FuzzRandom(int seed, int number) : Random(HashCode.Combine(seed, number))
{
    private static readonly string[] NastyNumbers =
    [
        "0", "-1", "1", "2147483647", "2147483648", "-2147483649", "9223372036854775807", "9223372036854775808", "1e9",
        "NaN", "0x10", "٣", "1,0", " 1", "", "18446744073709551616",
    ];

    private static readonly string[] NastyTexts =
    [
        "", " ", "\0", "..", "../../etc/passwd", "%00", "%ff%fe", "%zz", "%", "a%2fb", "<script>alert(1)</script>",
        "'; DROP TABLE x; --", "\r\nX-Injected: 1", "{}", "[]", "null", "true", "\"", "\\", "${jndi:ldap://a}",
        "ключ", "\u202e", "🦀", "Node1", "*", "akka://raft/user",
    ];

    public bool Chance(double share) => NextDouble() < share;

    public T Pick<T>(params ReadOnlySpan<T> choices) => choices[Next(choices.Length)];

    public string Number() => Chance(0.7) ? Pick<string>(NastyNumbers) : $"{NextInt64()}";

    /// <summary>A text that programs often do not expect.</summary>
    public string Text() => Next(4) switch
    {
        0 => Number(),
        1 => Encoding.Latin1.GetString(Bytes(Next(1, 40))),
        2 => new string((char)Next('!', '~'), Next(1, 3000)),
        _ => Pick<string>(NastyTexts),
    };

    public byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        NextBytes(bytes);
        return bytes;
    }

    /// <summary>Changes some bits, and removes, repeats or adds some bytes.</summary>
    public byte[] Mutate(byte[] original)
    {
        var bytes = new List<byte>(original);
        for (var changes = Next(1, 9); changes > 0; changes--)
        {
            var at = Next(bytes.Count + 1);
            var length = Math.Min(Next(1, 40), bytes.Count - at);
            switch (Next(5))
            {
                case 0 when at < bytes.Count: bytes[at] ^= (byte)(1 << Next(8)); break;
                case 1: bytes.RemoveRange(at, length); break;
                case 2: bytes.InsertRange(at, bytes.GetRange(at, length)); break;
                case 3: bytes.InsertRange(at, Bytes(Next(1, 20))); break;
                default:
                    bytes.InsertRange(at, Encoding.Latin1.GetBytes(Pick<string>(NastyNumbers.AsSpan(0, 7))));
                    break;
            }
        }
        return [.. bytes];
    }
}
