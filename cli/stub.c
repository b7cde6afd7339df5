/* The etcdc of a wheel or a gem. The program is in their copy of the library, so that they carry its code only once. */
int etcd_cli_main(int count, char **words);

int main(int count, char **words)
{
    return etcd_cli_main(count, words);
}
